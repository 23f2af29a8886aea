# about: A right answer built in another way: the view keeps how many orders there are and multiplies when it is asked, so new points need no new table.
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
        table["totals"][customer] = table["totals"].get(customer, 0) + 1
        table["positions"][shop] += 1

    def respond(self, query):
        points = self.table["points"] * self.table["totals"].get(query.customer, 0)
        self.reply(query, "page", points=points)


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
        for query in list(self.waiting):
            if query.id == query_id:
                self.waiting.remove(query)
                self.reply(query, "behind")


# %% save
class DurableReadModel(TimeoutReadModel):
    def save_tables(self):
        self.save(table=self.table, new_table=self.new_table)


# %% rebuild
class RebuildingReadModel(DurableReadModel):
    def on_rebuild(self, msg):
        self.table["points"] = msg.points
        self.save_tables()
        self.reply(msg, "ok")


# %% request
class ReadModel(RebuildingReadModel):
    pass


# %% numbers
NUMBERS = {
    "seconds behind": 400,
    "percent not there": 13.5,
}
