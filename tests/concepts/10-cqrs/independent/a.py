# design: Scan the order list, save the tables after every batch, and park queries in a list.
# %% order
class BasicService(OrderServiceBase):
    def on_place_order(self, msg):
        self.orders.append((msg.order, msg.customer, msg.item))
        self.save(orders=self.orders)
        self.reply(msg, "stored", order=msg.order, position=len(self.orders))

    def on_ack(self, msg):
        self.acked = msg.position


# %% stock
class StockService(BasicService):
    def on_place_order(self, msg):
        if sum(item == msg.item for _, _, item in self.orders) >= STOCK:
            self.reply(msg, "sold_out", order=msg.order)
        else:
            super().on_place_order(msg)


# %% retry
class OrderService(StockService):
    def on_place_order(self, msg):
        for position, (order, _, _) in enumerate(self.orders, 1):
            if order == msg.order:
                return self.reply(msg, "stored", order=order, position=position)
        super().on_place_order(msg)


# %% project
class BasicReadModel(ReadModelBase):
    def apply(self, table, shop, customer):
        table["totals"][customer] = table["totals"].get(customer, 0) + table["points"]
        table["positions"][shop] += 1

    def respond(self, query):
        self.reply(query, "page", points=self.table["totals"].get(query.customer, 0))


# %% once
class IdempotentReadModel(BasicReadModel):
    def apply_batch(self, table, msg):
        for position, customer in enumerate(msg.customers, msg.since + 1):
            if position == table["positions"][msg.src] + 1:
                self.apply(table, msg.src, customer)


# %% token
class WaitingReadModel(IdempotentReadModel):
    def on_read(self, msg):
        self.waiting.append(msg)
        self.answer_waiting()

    def answer_waiting(self):
        for query in list(self.waiting):
            if self.table["positions"][query.shop] >= query.token:
                self.waiting.remove(query)
                self.respond(query)


# %% timeout
class TimeoutReadModel(WaitingReadModel):
    def on_read(self, msg):
        self.set_timer("timeout", WAIT, query_id=msg.id)
        super().on_read(msg)

    def on_timer_timeout(self, query_id):
        for msg in self.waiting:
            if msg.id == query_id:
                self.reply(msg, "behind")
        self.waiting = [msg for msg in self.waiting if msg.id != query_id]


# %% save
class DurableReadModel(TimeoutReadModel):
    def save_tables(self):
        self.save(table=self.table, new_table=self.new_table)


# %% rebuild
class RebuildingReadModel(DurableReadModel):
    def update(self, msg):
        self.apply_batch(self.table, msg)
        if self.new_table:
            self.apply_batch(self.new_table, msg)
            old, new = self.table["positions"], self.new_table["positions"]
            if all(new[shop] >= old[shop] for shop in SHOPS):
                self.table, self.new_table = self.new_table, None

    def ack_position(self, shop):
        return (self.new_table or self.table)["positions"][shop]


# %% request
class ReadModel(RebuildingReadModel):
    def on_rebuild(self, msg):
        if msg.points != (self.new_table or self.table)["points"]:
            self.start_rebuild(msg.points)
            self.save_tables()
        self.reply(msg, "ok")
