SET check_function_bodies = off;

CREATE SEQUENCE public.mails_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE SEQUENCE public.reviews_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE TABLE public.cooks (
  id integer NOT NULL,
  token integer NOT NULL,
  name text NOT NULL
);

CREATE TABLE public.mails (
  id bigint DEFAULT nextval('public.mails_id_seq'::regclass) NOT NULL,
  recipe_id integer NOT NULL,
  state text DEFAULT 'ready'::text NOT NULL
);

CREATE TABLE public.recipes (
  id integer NOT NULL,
  cook_id integer NOT NULL,
  reviews integer DEFAULT 0 NOT NULL,
  method text NOT NULL
)
WITH (fillfactor=90);

CREATE TABLE public.reviews (
  id bigint DEFAULT nextval('public.reviews_id_seq'::regclass) NOT NULL,
  recipe_id integer NOT NULL,
  stars integer NOT NULL,
  written_at timestamp with time zone DEFAULT now() NOT NULL,
  body text NOT NULL
);

ALTER SEQUENCE public.mails_id_seq OWNED BY public.mails.id;

ALTER SEQUENCE public.reviews_id_seq OWNED BY public.reviews.id;

ALTER TABLE public.cooks ADD CONSTRAINT cooks_pkey PRIMARY KEY (id);

ALTER TABLE public.mails ADD CONSTRAINT mails_pkey PRIMARY KEY (id);

ALTER TABLE public.recipes ADD CONSTRAINT recipes_pkey PRIMARY KEY (id);

ALTER TABLE public.reviews ADD CONSTRAINT reviews_pkey PRIMARY KEY (id);

CREATE INDEX mails_id_idx ON public.mails USING btree (id) WHERE (state = 'ready'::text);

CREATE INDEX reviews_recipe_id_id_idx ON public.reviews USING btree (recipe_id, id);

CREATE INDEX reviews_written_at_idx ON public.reviews USING btree (written_at);
