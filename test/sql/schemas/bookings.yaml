name: bookings
title: Rooms, bookings by ranges without overlap, calendars (after the documentation of range types)
duration: 1s
network: {zones: {a: us-east-1}}
hardware:
  db: {cores: 4, memory: 8GB, disk: {kind: nvme}}
servers:
  main: {zone: a, hardware: db, postgresql: {version: 15, shared_buffers: 2GB}}

workload:
  schema: |
    CREATE TABLE rooms (id int PRIMARY KEY, hotel_id int NOT NULL, beds int NOT NULL, rate numeric(8,2), features text[] NOT NULL DEFAULT '{}');
    CREATE INDEX ON rooms (hotel_id, beds);
    CREATE TABLE guests (id int PRIMARY KEY, name text NOT NULL, email text UNIQUE);
    CREATE TABLE bookings (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, room_id int NOT NULL REFERENCES rooms, guest_id int NOT NULL REFERENCES guests, stay daterange NOT NULL, state text NOT NULL DEFAULT 'held', held_until timestamptz, price numeric(10,2));
    CREATE INDEX bookings_stay ON bookings USING gist (stay);
    CREATE INDEX ON bookings (room_id, lower(stay));
    CREATE INDEX ON bookings (guest_id);
    CREATE INDEX ON bookings (held_until) WHERE state = 'held';
    CREATE TABLE nights (room_id int, night date, booking_id bigint, PRIMARY KEY (room_id, night));
    CREATE TABLE events (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, calendar_id int NOT NULL, during tstzrange NOT NULL, title text, rrule text);
    CREATE INDEX ON events (calendar_id, lower(during));
    CREATE TABLE attendees (event_id bigint, user_id int, response text, PRIMARY KEY (event_id, user_id));
    CREATE INDEX ON attendees (user_id);
  statistics:
    rooms: {rows: 20k, columns: {hotel_id: {distinct: 400}, beds: {distinct: 5}}}
    guests: {rows: 200k, columns: {email: {distinct: 200000, width: 24}}}
    bookings: {rows: 1000k, columns: {room_id: {distinct: 20000}, guest_id: {distinct: 200000}, stay: {width: 14}, state: {distinct: 4, most_common: {paid: 0.95, held: 0.002}}}}
    nights: {rows: 2000k, columns: {room_id: {distinct: 20000}, night: {distinct: 365}}}
    events: {rows: 500k, columns: {calendar_id: {distinct: 30000}, during: {width: 23}, title: {width: 20}}}
    attendees: {rows: 1500k, columns: {event_id: {distinct: 500000}, user_id: {distinct: 40000}}}
  transactions:
    search: |
      \set h random(1, 400)
      SELECT r.id, r.rate FROM rooms r WHERE r.hotel_id = :h AND r.beds >= 2 AND r.features @> ARRAY['balcony'] AND NOT EXISTS (SELECT FROM bookings b WHERE b.room_id = r.id AND b.stay && daterange('2024-07-01', '2024-07-08')) ORDER BY r.rate LIMIT 20;
      SELECT d::date, count(n.room_id) FROM generate_series(date '2024-07-01', date '2024-07-31', interval '1 day') d LEFT JOIN nights n ON n.night = d::date AND n.room_id IN (SELECT id FROM rooms WHERE hotel_id = :h AND beds = 2) GROUP BY 1 ORDER BY 1;
    book: |
      \set r random(1, 20000)
      \set g random(1, 200000)
      BEGIN;
      SELECT id FROM rooms WHERE id = :r FOR UPDATE;
      SELECT 1 FROM bookings WHERE room_id = :r AND stay && daterange('2024-07-01', '2024-07-08') AND state <> 'cancelled' LIMIT 1;
      WITH b AS (INSERT INTO bookings (room_id, guest_id, stay, held_until) VALUES (:r, :g, daterange('2024-07-01', '2024-07-08'), now() + interval '15 minutes') RETURNING id, room_id)
      INSERT INTO nights (room_id, night, booking_id) SELECT b.room_id, d::date, b.id FROM b CROSS JOIN generate_series(timestamp '2024-07-01', timestamp '2024-07-07', interval '1 day') d ON CONFLICT (room_id, night) DO UPDATE SET booking_id = excluded.booking_id;
      COMMIT;
    confirm: |
      \set b random(1, 1000000)
      UPDATE bookings b SET state = 'paid', price = r.rate * (upper(b.stay) - lower(b.stay)) FROM rooms r WHERE r.id = b.room_id AND b.id = :b;
    expire: |
      WITH expired AS (UPDATE bookings SET state = 'cancelled' WHERE id IN (SELECT id FROM bookings WHERE state = 'held' AND held_until < now() ORDER BY held_until LIMIT 10 FOR UPDATE SKIP LOCKED) RETURNING id, room_id)
      DELETE FROM nights n USING expired e WHERE n.room_id = e.room_id AND n.booking_id = e.id;
    calendar: |
      \set c random(1, 30000)
      \set u random(1, 40000)
      SELECT e.id, e.title, array_agg(a.user_id) FILTER (WHERE a.response = 'yes') FROM events e LEFT JOIN attendees a ON a.event_id = e.id WHERE e.calendar_id = :c AND e.during && tstzrange('2024-07-01', '2024-07-08') GROUP BY e.id;
      SELECT a.user_id, range_agg(e.during) FROM attendees a JOIN events e ON e.id = a.event_id WHERE a.user_id IN (:u, :u + 1) GROUP BY a.user_id;
      SELECT count(*) FROM bookings WHERE stay @> date '2024-07-03';
  clients:
    only-search: {zone: a, count: 1, think: 400ms, run: search, connect: main}
    only-book: {zone: a, count: 1, think: 400ms, run: book, connect: main}
    only-confirm: {zone: a, count: 1, think: 400ms, run: confirm, connect: main}
    only-expire: {zone: a, count: 1, think: 400ms, run: expire, connect: main}
    only-calendar: {zone: a, count: 1, think: 400ms, run: calendar, connect: main}
    site: {zone: a, count: 8, rate: 12/s, run: {search: 6, book: 3, confirm: 2, expire: 1, calendar: 2}, connect: main}
