-- An online course platform. floor(n ^ random()) draws an id below n with a probability near 1 / id.
SELECT setseed(0.31);

CREATE TABLE users (id bigserial, email text NOT NULL, name text NOT NULL, bio text, last_seen_at timestamptz NOT NULL);
CREATE TABLE categories (id serial, name text NOT NULL);
CREATE TABLE courses (id bigserial, category_id int NOT NULL, instructor_id bigint NOT NULL, title text NOT NULL,
  summary text NOT NULL, price_cents int NOT NULL, published boolean NOT NULL, enrolments_count int NOT NULL DEFAULT 0);
CREATE TABLE lessons (id bigserial, course_id bigint NOT NULL, position int NOT NULL, title text NOT NULL,
  minutes int NOT NULL, body text NOT NULL);
CREATE TABLE enrolments (id bigserial, user_id bigint NOT NULL, course_id bigint NOT NULL,
  progress int NOT NULL DEFAULT 0, created_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE payments (id bigserial, enrolment_id bigint NOT NULL, amount_cents int NOT NULL, status text NOT NULL,
  created_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE lesson_views (id bigserial, enrolment_id bigint NOT NULL, lesson_id bigint NOT NULL, seconds int NOT NULL,
  user_agent text NOT NULL, created_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE reviews (id bigserial, course_id bigint NOT NULL, user_id bigint NOT NULL, stars int NOT NULL,
  body text NOT NULL, created_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE questions (id bigserial, lesson_id bigint NOT NULL, user_id bigint NOT NULL, body text NOT NULL,
  answers_count int NOT NULL DEFAULT 0, updated_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE answers (id bigserial, question_id bigint NOT NULL, user_id bigint NOT NULL, body text NOT NULL);
CREATE TABLE certificates (id bigserial, enrolment_id bigint NOT NULL, serial_number bigint NOT NULL, grade int NOT NULL);
CREATE TABLE mail_jobs (id bigserial, user_id bigint NOT NULL, template text NOT NULL, attempts int NOT NULL DEFAULT 0,
  run_at timestamptz NOT NULL DEFAULT now(), sent_at timestamptz);

INSERT INTO users (email, name, bio, last_seen_at)
SELECT 'learner' || g || '@example.org', 'Learner ' || g, repeat('About me. ', g % 30), now() - random() * interval '90 days'
FROM generate_series(1, 40000) g;
INSERT INTO categories (name) SELECT 'Category ' || g FROM generate_series(1, 30) g;
INSERT INTO courses (category_id, instructor_id, title, summary, price_cents, published)
SELECT floor(31 ^ random()), floor(800 ^ random()), 'Course on topic' || floor(300 ^ random()) || ' part ' || g % 7,
  repeat('What you will learn. ', 10 + g % 10), 900 + g % 12 * 500, g % 25 <> 0
FROM generate_series(1, 3000) g;
INSERT INTO lessons (course_id, position, title, minutes, body)
SELECT g / 12 + 1, g % 12 + 1, 'Lesson ' || g % 12 + 1, 3 + g % 23, repeat('Lesson transcript. ', 40 + g % 50)
FROM generate_series(0, 35999) g;
INSERT INTO enrolments (user_id, course_id, progress, created_at)
SELECT 1 + floor(40000 * random() ^ 1.6), floor(3001 ^ random()), random() * 100, now() - (100000 - g) * interval '5 minutes'
FROM generate_series(1, 100000) g;
INSERT INTO payments (enrolment_id, amount_cents, status, created_at)
SELECT id, 900 + course_id % 12 * 500, CASE WHEN random() < 0.04 THEN 'refunded' ELSE 'captured' END, created_at
FROM enrolments;
INSERT INTO lesson_views (enrolment_id, lesson_id, seconds, user_agent, created_at)
SELECT id, (course_id - 1) * 12 + n, random() * 900,
  'Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/126.0 Safari/537.36', created_at
FROM enrolments, generate_series(1, 3) n WHERE progress > n * 25;
INSERT INTO reviews (course_id, user_id, stars, body, created_at)
SELECT course_id, user_id, 5 - floor(5 * random() ^ 3), repeat('Clear and useful. ', 3 + id::int % 30), created_at
FROM enrolments WHERE id % 4 = 0;
INSERT INTO questions (lesson_id, user_id, body, answers_count, updated_at)
SELECT floor(36001 ^ random()), floor(40001 ^ random()), repeat('How does this work? ', 4 + g % 20), 2,
  now() - (20000 - g) * interval '25 minutes'
FROM generate_series(1, 20000) g;
INSERT INTO answers (question_id, user_id, body)
SELECT g / 2 + 1, floor(40001 ^ random()), repeat('Try it this way. ', 4 + g % 30) FROM generate_series(0, 39999) g;
INSERT INTO certificates (enrolment_id, serial_number, grade)
SELECT g * 4, 1000000 + g * 37, 60 + g % 41 FROM generate_series(1, 25000) g;
INSERT INTO mail_jobs (user_id, template, run_at, sent_at)
SELECT floor(40001 ^ random()), 'welcome', now() - (30000 - g) * interval '1 minute', CASE WHEN g <= 29700 THEN now() END
FROM generate_series(1, 30000) g;
UPDATE courses SET enrolments_count = e.n
FROM (SELECT course_id, count(*) AS n FROM enrolments GROUP BY 1) e WHERE e.course_id = courses.id;

ALTER TABLE users ADD PRIMARY KEY (id);
ALTER TABLE categories ADD PRIMARY KEY (id);
ALTER TABLE courses ADD PRIMARY KEY (id);
ALTER TABLE lessons ADD PRIMARY KEY (id);
ALTER TABLE enrolments ADD PRIMARY KEY (id);
ALTER TABLE payments ADD PRIMARY KEY (id);
ALTER TABLE lesson_views ADD PRIMARY KEY (id);
ALTER TABLE reviews ADD PRIMARY KEY (id);
ALTER TABLE questions ADD PRIMARY KEY (id);
ALTER TABLE answers ADD PRIMARY KEY (id);
ALTER TABLE certificates ADD PRIMARY KEY (id);
ALTER TABLE mail_jobs ADD PRIMARY KEY (id);
ALTER TABLE enrolments ADD FOREIGN KEY (user_id) REFERENCES users, ADD FOREIGN KEY (course_id) REFERENCES courses;
ALTER TABLE payments ADD FOREIGN KEY (enrolment_id) REFERENCES enrolments;
ALTER TABLE answers ADD FOREIGN KEY (question_id) REFERENCES questions;
CREATE UNIQUE INDEX ON users (email);
CREATE INDEX ON courses USING gin (to_tsvector('english', title));
CREATE UNIQUE INDEX ON lessons (course_id, position);
CREATE INDEX ON enrolments (user_id, created_at);
CREATE INDEX ON payments (created_at);
CREATE INDEX ON lesson_views (enrolment_id);
CREATE INDEX ON reviews (course_id, created_at);
CREATE INDEX ON questions (lesson_id, updated_at);
CREATE INDEX ON answers (question_id);
CREATE INDEX ON mail_jobs (run_at) WHERE sent_at IS NULL;
