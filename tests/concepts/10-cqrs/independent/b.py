# design: An indexed shop pushes events at once; the read model saves only changes.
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
    def on_start(self):
        super().on_start()
        self.places = {order: place for place, (order, _, _) in enumerate(self.orders, 1)}

    def on_place_order(self, msg):
        if msg.order in self.places:
            return self.reply(msg, "stored", order=msg.order, position=self.places[msg.order])
        super().on_place_order(msg)
        if len(self.orders) > len(self.places):
            self.places[msg.order] = len(self.orders)
            self.publish(self.acked)

    def on_ack(self, msg):
        if msg.position != self.acked:
            self.acked = msg.position
            self.publish(self.acked)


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
        skip = table["positions"][msg.src] - msg.since
        fresh = msg.customers[skip:] if skip >= 0 else ()
        for customer in fresh:
            self.apply(table, msg.src, customer)


# %% token
class WaitingReadModel(IdempotentReadModel):
    def serve(self, msg):
        ready = msg.token <= self.table["positions"][msg.shop]
        if ready:
            self.respond(msg)
        return ready

    def on_read(self, msg):
        if not self.serve(msg):
            self.waiting.append(msg)

    def answer_waiting(self):
        self.waiting = [msg for msg in self.waiting if not self.serve(msg)]


# %% timeout
class TimeoutReadModel(WaitingReadModel):
    def on_read(self, msg):
        self.set_timer("timeout", WAIT, query_id=msg.id)
        super().on_read(msg)

    def on_timer_timeout(self, query_id):
        for query in list(self.waiting):
            if query.id == query_id:
                self.waiting.remove(query)
                self.reply(query, "behind")


# %% save
class DurableReadModel(TimeoutReadModel):
    saved = None

    def save_tables(self):
        if self.saved != repr((self.table, self.new_table)):
            self.save(table=self.table, new_table=self.new_table)
            self.saved = repr((self.table, self.new_table))


# %% rebuild
class RebuildingReadModel(DurableReadModel):
    def switch(self):
        if self.new_table and self.new_table["positions"] == self.table["positions"]:
            self.table, self.new_table = self.new_table, None

    def update(self, msg):
        for table in (self.table, self.new_table):
            if table:
                self.apply_batch(table, msg)
        self.switch()

    def ack_position(self, shop):
        return (self.new_table or self.table)["positions"][shop]


# %% request
class ReadModel(RebuildingReadModel):
    def on_rebuild(self, msg):
        if self.new_table is None and msg.points > self.table["points"]:
            self.start_rebuild(msg.points)
            self.switch()
            self.save_tables()
        self.reply(msg, "ok")
