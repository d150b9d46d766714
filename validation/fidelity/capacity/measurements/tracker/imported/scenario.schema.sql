SET check_function_bodies = off;

CREATE SEQUENCE public.comments_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE SEQUENCE public.events_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE SEQUENCE public.issues_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE SEQUENCE public.jobs_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE TABLE public.api_tokens (
  id integer NOT NULL,
  user_id integer NOT NULL,
  digest bigint NOT NULL,
  note text NOT NULL
);

CREATE TABLE public.comments (
  id bigint DEFAULT nextval('public.comments_id_seq'::regclass) NOT NULL,
  issue_id bigint NOT NULL,
  author_id integer NOT NULL,
  body text NOT NULL,
  created_at timestamp with time zone NOT NULL
);

CREATE TABLE public.events (
  id bigint DEFAULT nextval('public.events_id_seq'::regclass) NOT NULL,
  issue_id bigint NOT NULL,
  actor_id integer NOT NULL,
  kind text NOT NULL,
  created_at timestamp with time zone NOT NULL
);

CREATE TABLE public.issue_labels (
  issue_id bigint NOT NULL,
  label_id integer NOT NULL
);

CREATE TABLE public.issues (
  id bigint DEFAULT nextval('public.issues_id_seq'::regclass) NOT NULL,
  project_id integer NOT NULL,
  author_id integer NOT NULL,
  assignee_id integer,
  state text NOT NULL,
  title text NOT NULL,
  fields jsonb NOT NULL,
  comment_count integer NOT NULL,
  created_at timestamp with time zone NOT NULL,
  updated_at timestamp with time zone NOT NULL
)
WITH (fillfactor=90);

CREATE TABLE public.jobs (
  id bigint DEFAULT nextval('public.jobs_id_seq'::regclass) NOT NULL,
  issue_id bigint NOT NULL,
  state text NOT NULL,
  attempts integer NOT NULL,
  run_at timestamp with time zone NOT NULL
);

CREATE TABLE public.labels (
  id integer NOT NULL,
  name text NOT NULL,
  color integer NOT NULL
);

CREATE TABLE public.memberships (
  user_id integer NOT NULL,
  project_id integer NOT NULL,
  role text NOT NULL
);

CREATE TABLE public.projects (
  id integer NOT NULL,
  tenant_id integer NOT NULL,
  name text NOT NULL,
  issue_count integer NOT NULL
);

CREATE TABLE public.sessions (
  id integer NOT NULL,
  user_id integer NOT NULL,
  expires_at timestamp with time zone NOT NULL
);

CREATE TABLE public.tenants (
  id integer NOT NULL,
  name text NOT NULL,
  plan text NOT NULL
);

CREATE TABLE public.users (
  id integer NOT NULL,
  tenant_id integer NOT NULL,
  name text NOT NULL,
  email text NOT NULL
);

ALTER SEQUENCE public.comments_id_seq OWNED BY public.comments.id;

ALTER SEQUENCE public.events_id_seq OWNED BY public.events.id;

ALTER SEQUENCE public.issues_id_seq OWNED BY public.issues.id;

ALTER SEQUENCE public.jobs_id_seq OWNED BY public.jobs.id;

ALTER TABLE public.api_tokens ADD CONSTRAINT api_tokens_pkey PRIMARY KEY (id);

ALTER TABLE public.comments ADD CONSTRAINT comments_pkey PRIMARY KEY (id);

ALTER TABLE public.events ADD CONSTRAINT events_pkey PRIMARY KEY (id);

ALTER TABLE public.issue_labels ADD CONSTRAINT issue_labels_pkey PRIMARY KEY (issue_id, label_id);

ALTER TABLE public.issues ADD CONSTRAINT issues_pkey PRIMARY KEY (id);

ALTER TABLE public.jobs ADD CONSTRAINT jobs_pkey PRIMARY KEY (id);

ALTER TABLE public.labels ADD CONSTRAINT labels_pkey PRIMARY KEY (id);

ALTER TABLE public.memberships ADD CONSTRAINT memberships_pkey PRIMARY KEY (user_id, project_id);

ALTER TABLE public.projects ADD CONSTRAINT projects_pkey PRIMARY KEY (id);

ALTER TABLE public.sessions ADD CONSTRAINT sessions_pkey PRIMARY KEY (id);

ALTER TABLE public.tenants ADD CONSTRAINT tenants_pkey PRIMARY KEY (id);

ALTER TABLE public.users ADD CONSTRAINT users_pkey PRIMARY KEY (id);

CREATE INDEX comments_issue_id_id_idx ON public.comments USING btree (issue_id, id);

CREATE INDEX events_created_at_idx ON public.events USING btree (created_at);

CREATE INDEX issues_fields_idx ON public.issues USING gin (fields jsonb_path_ops);

CREATE INDEX issues_project_id_state_id_idx ON public.issues USING btree (project_id, state, id);

CREATE INDEX jobs_run_at_idx ON public.jobs USING btree (run_at) WHERE (state = 'ready'::text);

CREATE INDEX projects_tenant_id_idx ON public.projects USING btree (tenant_id);

ALTER TABLE public.comments ADD CONSTRAINT comments_issue_id_fkey FOREIGN KEY (issue_id) REFERENCES public.issues(id);

ALTER TABLE public.issues ADD CONSTRAINT issues_project_id_fkey FOREIGN KEY (project_id) REFERENCES public.projects(id);
