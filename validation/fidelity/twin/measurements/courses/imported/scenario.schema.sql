SET check_function_bodies = off;

CREATE SEQUENCE public.answers_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE SEQUENCE public.categories_id_seq AS integer INCREMENT BY 1 CACHE 1;

CREATE SEQUENCE public.certificates_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE SEQUENCE public.courses_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE SEQUENCE public.enrolments_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE SEQUENCE public.lesson_views_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE SEQUENCE public.lessons_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE SEQUENCE public.mail_jobs_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE SEQUENCE public.payments_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE SEQUENCE public.questions_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE SEQUENCE public.reviews_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE SEQUENCE public.users_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE TABLE public.answers (
  id bigint DEFAULT nextval('public.answers_id_seq'::regclass) NOT NULL,
  question_id bigint NOT NULL,
  user_id bigint NOT NULL,
  body text NOT NULL
);

CREATE TABLE public.categories (
  id integer DEFAULT nextval('public.categories_id_seq'::regclass) NOT NULL,
  name text NOT NULL
);

CREATE TABLE public.certificates (
  id bigint DEFAULT nextval('public.certificates_id_seq'::regclass) NOT NULL,
  enrolment_id bigint NOT NULL,
  serial_number bigint NOT NULL,
  grade integer NOT NULL
);

CREATE TABLE public.courses (
  id bigint DEFAULT nextval('public.courses_id_seq'::regclass) NOT NULL,
  category_id integer NOT NULL,
  instructor_id bigint NOT NULL,
  title text NOT NULL,
  summary text NOT NULL,
  price_cents integer NOT NULL,
  published boolean NOT NULL,
  enrolments_count integer DEFAULT 0 NOT NULL
);

CREATE TABLE public.enrolments (
  id bigint DEFAULT nextval('public.enrolments_id_seq'::regclass) NOT NULL,
  user_id bigint NOT NULL,
  course_id bigint NOT NULL,
  progress integer DEFAULT 0 NOT NULL,
  created_at timestamp with time zone DEFAULT now() NOT NULL
);

CREATE TABLE public.lesson_views (
  id bigint DEFAULT nextval('public.lesson_views_id_seq'::regclass) NOT NULL,
  enrolment_id bigint NOT NULL,
  lesson_id bigint NOT NULL,
  seconds integer NOT NULL,
  user_agent text NOT NULL,
  created_at timestamp with time zone DEFAULT now() NOT NULL
);

CREATE TABLE public.lessons (
  id bigint DEFAULT nextval('public.lessons_id_seq'::regclass) NOT NULL,
  course_id bigint NOT NULL,
  "position" integer NOT NULL,
  title text NOT NULL,
  minutes integer NOT NULL,
  body text NOT NULL
);

CREATE TABLE public.mail_jobs (
  id bigint DEFAULT nextval('public.mail_jobs_id_seq'::regclass) NOT NULL,
  user_id bigint NOT NULL,
  template text NOT NULL,
  attempts integer DEFAULT 0 NOT NULL,
  run_at timestamp with time zone DEFAULT now() NOT NULL,
  sent_at timestamp with time zone
);

CREATE TABLE public.payments (
  id bigint DEFAULT nextval('public.payments_id_seq'::regclass) NOT NULL,
  enrolment_id bigint NOT NULL,
  amount_cents integer NOT NULL,
  status text NOT NULL,
  created_at timestamp with time zone DEFAULT now() NOT NULL
);

CREATE TABLE public.questions (
  id bigint DEFAULT nextval('public.questions_id_seq'::regclass) NOT NULL,
  lesson_id bigint NOT NULL,
  user_id bigint NOT NULL,
  body text NOT NULL,
  answers_count integer DEFAULT 0 NOT NULL,
  updated_at timestamp with time zone DEFAULT now() NOT NULL
);

CREATE TABLE public.reviews (
  id bigint DEFAULT nextval('public.reviews_id_seq'::regclass) NOT NULL,
  course_id bigint NOT NULL,
  user_id bigint NOT NULL,
  stars integer NOT NULL,
  body text NOT NULL,
  created_at timestamp with time zone DEFAULT now() NOT NULL
);

CREATE TABLE public.users (
  id bigint DEFAULT nextval('public.users_id_seq'::regclass) NOT NULL,
  email text NOT NULL,
  name text NOT NULL,
  bio text,
  last_seen_at timestamp with time zone NOT NULL
);

ALTER SEQUENCE public.answers_id_seq OWNED BY public.answers.id;

ALTER SEQUENCE public.categories_id_seq OWNED BY public.categories.id;

ALTER SEQUENCE public.certificates_id_seq OWNED BY public.certificates.id;

ALTER SEQUENCE public.courses_id_seq OWNED BY public.courses.id;

ALTER SEQUENCE public.enrolments_id_seq OWNED BY public.enrolments.id;

ALTER SEQUENCE public.lesson_views_id_seq OWNED BY public.lesson_views.id;

ALTER SEQUENCE public.lessons_id_seq OWNED BY public.lessons.id;

ALTER SEQUENCE public.mail_jobs_id_seq OWNED BY public.mail_jobs.id;

ALTER SEQUENCE public.payments_id_seq OWNED BY public.payments.id;

ALTER SEQUENCE public.questions_id_seq OWNED BY public.questions.id;

ALTER SEQUENCE public.reviews_id_seq OWNED BY public.reviews.id;

ALTER SEQUENCE public.users_id_seq OWNED BY public.users.id;

ALTER TABLE public.answers ADD CONSTRAINT answers_pkey PRIMARY KEY (id);

ALTER TABLE public.categories ADD CONSTRAINT categories_pkey PRIMARY KEY (id);

ALTER TABLE public.certificates ADD CONSTRAINT certificates_pkey PRIMARY KEY (id);

ALTER TABLE public.courses ADD CONSTRAINT courses_pkey PRIMARY KEY (id);

ALTER TABLE public.enrolments ADD CONSTRAINT enrolments_pkey PRIMARY KEY (id);

ALTER TABLE public.lesson_views ADD CONSTRAINT lesson_views_pkey PRIMARY KEY (id);

ALTER TABLE public.lessons ADD CONSTRAINT lessons_pkey PRIMARY KEY (id);

ALTER TABLE public.mail_jobs ADD CONSTRAINT mail_jobs_pkey PRIMARY KEY (id);

ALTER TABLE public.payments ADD CONSTRAINT payments_pkey PRIMARY KEY (id);

ALTER TABLE public.questions ADD CONSTRAINT questions_pkey PRIMARY KEY (id);

ALTER TABLE public.reviews ADD CONSTRAINT reviews_pkey PRIMARY KEY (id);

ALTER TABLE public.users ADD CONSTRAINT users_pkey PRIMARY KEY (id);

CREATE INDEX answers_question_id_idx ON public.answers USING btree (question_id);

CREATE INDEX courses_to_tsvector_idx ON public.courses USING gin (to_tsvector('english'::regconfig, title));

CREATE INDEX enrolments_user_id_created_at_idx ON public.enrolments USING btree (user_id, created_at);

CREATE INDEX lesson_views_enrolment_id_idx ON public.lesson_views USING btree (enrolment_id);

CREATE UNIQUE INDEX lessons_course_id_position_idx ON public.lessons USING btree (course_id, "position");

CREATE INDEX mail_jobs_run_at_idx ON public.mail_jobs USING btree (run_at) WHERE (sent_at IS NULL);

CREATE INDEX payments_created_at_idx ON public.payments USING btree (created_at);

CREATE INDEX questions_lesson_id_updated_at_idx ON public.questions USING btree (lesson_id, updated_at);

CREATE INDEX reviews_course_id_created_at_idx ON public.reviews USING btree (course_id, created_at);

CREATE UNIQUE INDEX users_email_idx ON public.users USING btree (email);

ALTER TABLE public.answers ADD CONSTRAINT answers_question_id_fkey FOREIGN KEY (question_id) REFERENCES public.questions(id);

ALTER TABLE public.enrolments ADD CONSTRAINT enrolments_course_id_fkey FOREIGN KEY (course_id) REFERENCES public.courses(id);

ALTER TABLE public.enrolments ADD CONSTRAINT enrolments_user_id_fkey FOREIGN KEY (user_id) REFERENCES public.users(id);

ALTER TABLE public.payments ADD CONSTRAINT payments_enrolment_id_fkey FOREIGN KEY (enrolment_id) REFERENCES public.enrolments(id);
