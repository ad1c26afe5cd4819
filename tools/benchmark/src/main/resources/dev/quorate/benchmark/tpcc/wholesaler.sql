-- Wholesaler.java for PostgreSQL. The columns of a table are the components of its record in Rows.java, in the same order.
create table warehouses (w int primary key, name text, street text, city text, state text, zip text, tax numeric, received numeric);
create table districts (w int, d int, name text, street text, city text, state text, zip text, tax numeric, received numeric,
  next_order int, primary key (w, d));
create table items (i int primary key, name text, price numeric, data text);
-- The free space lets an update stay in its page, which spares the indexes.
create table stocks (w int, i int, quantity int, info text, sold int, orders int, remote_orders int, data text, primary key (w, i))
  with (fillfactor = 90);
create table customers (w int, d int, c int, first text, last text, street text, city text, state text, zip text, since timestamptz,
  has_bad_credit boolean, discount numeric, balance numeric, paid numeric, payments int, deliveries int, data text, primary key (w, d, c))
  with (fillfactor = 90);
create table payments (w int, d int, c int, at_w int, at_d int, at timestamptz, amount numeric, data text);
create table orders (w int, d int, o int, c int, entered timestamptz, carrier int, lines int, is_local boolean, primary key (w, d, o))
  with (fillfactor = 90);
create table open_orders (w int, d int, o int, primary key (w, d, o));
create table lines (w int, d int, o int, n int, i int, supplier int, delivered timestamptz, quantity int, amount numeric, info text,
  primary key (w, d, o, n)) with (fillfactor = 90);
create index on customers (w, d, last, first, c);
create index on orders (w, d, c, o);

-- What Quorate adds to each write: its outcome under its idempotency key, which expires by age, and an entry in the journal.
-- This journal has no hash chain, which would make all writes commit one after the other.
create table outcomes (key uuid primary key, at timestamptz, call_digest bytea, reply text);
create index on outcomes (at);
create table journal (number bigserial primary key, at timestamptz, client text, call text, reply text);

create function remember(k uuid, call text, reply text) returns text language plpgsql as $$
begin
  insert into outcomes values (k, now(), sha256(call::bytea), reply);
  insert into journal (at, client, call, reply) values (now(), current_user, call, reply);
  return reply;
end $$;

create function find(pw int, pd int, pc int, plast text) returns int language plpgsql stable as $$
declare ids int[];
begin
  if plast = '' then return pc; end if;
  ids := array(select c from customers where w = pw and d = pd and last = plast order by first, c);
  return ids[(cardinality(ids) + 1) / 2];
end $$;

create function new_order(k uuid, pw int, pd int, pc int, wanted int[], suppliers int[], quantities int[]) returns text language plpgsql as $$
declare known text; id int; district_tax numeric; one record; item items; stock stocks; total numeric := 0; originals int := 0;
begin
  select reply into known from outcomes where key = k;
  if found then return known; end if;
  update districts set next_order = next_order + 1 where w = pw and d = pd returning next_order - 1, tax into id, district_tax;
  -- One order of locks prevents deadlocks. The unknown item comes last, as in the list.
  for one in select * from unnest(wanted, suppliers, quantities) with ordinality as list (i, w, quantity, n) order by i desc, w, n loop
    select * into strict item from items where i = one.i;
    update stocks set quantity = quantity - one.quantity + case when quantity - one.quantity >= 10 then 0 else 91 end,
      sold = sold + one.quantity, orders = orders + 1, remote_orders = remote_orders + (one.w <> pw)::int
      where w = one.w and i = one.i returning * into stock;
    originals := originals + (item.data like '%ORIGINAL%' and stock.data like '%ORIGINAL%')::int;
    total := total + item.price * one.quantity;
    insert into lines
      values (pw, pd, id, one.n, one.i, one.w, null, one.quantity, item.price * one.quantity, substr(stock.info, pd * 24 - 23, 24));
  end loop;
  insert into orders values (pw, pd, id, pc, now(), null, cardinality(wanted), pw = all (suppliers));
  insert into open_orders values (pw, pd, id);
  total := total * (1 - (select discount from customers where w = pw and d = pd and c = pc))
    * (1 + district_tax + (select tax from warehouses where w = pw));
  return remember(k, row(pw, pd, pc, wanted, suppliers, quantities)::text, row(pw, pd, id, round(total, 2), originals)::text);
end $$;

create function payment(k uuid, pw int, pd int, amount numeric, cw int, cd int, pc int, plast text) returns text language plpgsql as $$
declare known text; warehouse_name text; district_name text; customer customers; id int := find(cw, cd, pc, plast);
begin
  select reply into known from outcomes where key = k;
  if found then return known; end if;
  update customers set balance = balance - amount, paid = paid + amount, payments = payments + 1,
    data = case when has_bad_credit then left(pd || ' ' || pw || ' ' || amount || '|' || data, 500) else data end
    where w = cw and d = cd and c = id returning * into customer;
  -- The rows that others wait for are locked last.
  update districts set received = received + amount where w = pw and d = pd returning name into district_name;
  update warehouses set received = received + amount where w = pw returning name into warehouse_name;
  insert into payments values (cw, cd, id, pw, pd, now(), amount, warehouse_name || '    ' || district_name);
  return remember(k, row(pw, pd, amount, cw, cd, pc, plast)::text, customer::text);
end $$;

create function order_status(pw int, pd int, pc int, plast text) returns text language plpgsql stable as $$
declare id int := find(pw, pd, pc, plast); last_order orders;
begin
  select * into last_order from orders where w = pw and d = pd and c = id order by o desc limit 1;
  return (select customers::text from customers where w = pw and d = pd and c = id) || last_order::text
    || array(select line from lines line where w = pw and d = pd and o = last_order.o)::text;
end $$;

create function delivery(k uuid, pw int, chosen int) returns text language plpgsql as $$
declare known text; id int; buyer int; total numeric; done int[] := '{}';
begin
  select reply into known from outcomes where key = k;
  if found then return known; end if;
  perform pg_advisory_xact_lock(pw);
  for pd in 1 .. 10 loop
    select o into id from open_orders where w = pw and d = pd order by o limit 1;
    continue when not found;
    delete from open_orders where w = pw and d = pd and o = id;
    update orders set carrier = chosen where w = pw and d = pd and o = id returning c into buyer;
    with changed as (update lines set delivered = now() where w = pw and d = pd and o = id returning amount)
      select sum(amount) into total from changed;
    update customers set balance = balance + total, deliveries = deliveries + 1 where w = pw and d = pd and c = buyer;
    done := done || id;
  end loop;
  return remember(k, row(pw, chosen)::text, done::text);
end $$;

create function stock_level(pw int, pd int, threshold int) returns bigint language plpgsql stable as $$
declare next int := (select next_order from districts where w = pw and d = pd);
  recent int[] := array(select distinct i from lines where w = pw and d = pd and o >= next - 20 and o < next);
begin
  return (select count(*) from stocks where w = pw and i = any (recent) and quantity < threshold);
end $$;
