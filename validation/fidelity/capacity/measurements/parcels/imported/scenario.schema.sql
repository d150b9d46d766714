SET check_function_bodies = off;

CREATE SEQUENCE public.charges_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE SEQUENCE public.ledger_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE SEQUENCE public.scans_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE SEQUENCE public.shipments_id_seq AS bigint INCREMENT BY 1 CACHE 1;

CREATE TABLE public.accounts (
  merchant_id integer NOT NULL,
  balance numeric(14,2) NOT NULL
)
WITH (fillfactor=50);

CREATE TABLE public.carriers (
  id integer NOT NULL,
  name text NOT NULL
);

CREATE TABLE public.charges (
  id bigint DEFAULT nextval('public.charges_id_seq'::regclass) NOT NULL,
  shipment_id bigint NOT NULL,
  billed_at timestamp with time zone
);

CREATE TABLE public.depots (
  id integer NOT NULL,
  city text NOT NULL,
  zone integer NOT NULL
);

CREATE TABLE public.ledger (
  id bigint DEFAULT nextval('public.ledger_id_seq'::regclass) NOT NULL,
  merchant_id integer NOT NULL,
  shipment_id bigint NOT NULL,
  amount numeric(10,2) NOT NULL,
  booked_at timestamp with time zone NOT NULL
);

CREATE TABLE public.merchants (
  id integer NOT NULL,
  name text NOT NULL,
  tier integer NOT NULL
);

CREATE TABLE public.products (
  id integer NOT NULL,
  merchant_id integer NOT NULL,
  name text NOT NULL,
  grams integer NOT NULL,
  price numeric(8,2) NOT NULL,
  terms tsvector NOT NULL
);

CREATE TABLE public.recipients (
  id integer NOT NULL,
  name text NOT NULL,
  address text NOT NULL,
  zone integer
);

CREATE TABLE public.returns (
  id integer NOT NULL,
  shipment_id bigint NOT NULL,
  reason text NOT NULL,
  refund numeric(8,2)
);

CREATE TABLE public.scans (
  id bigint DEFAULT nextval('public.scans_id_seq'::regclass) NOT NULL,
  shipment_id bigint NOT NULL,
  depot_id integer NOT NULL,
  scanned_at timestamp with time zone NOT NULL
);

CREATE TABLE public.shipment_lines (
  shipment_id bigint NOT NULL,
  line integer NOT NULL,
  product_id integer NOT NULL,
  quantity integer NOT NULL
);

CREATE TABLE public.shipments (
  id bigint DEFAULT nextval('public.shipments_id_seq'::regclass) NOT NULL,
  merchant_id integer NOT NULL,
  recipient_id integer NOT NULL,
  carrier_id integer NOT NULL,
  status text NOT NULL,
  fee numeric(8,2) NOT NULL,
  reference text NOT NULL,
  created_at timestamp with time zone NOT NULL,
  scanned_at timestamp with time zone
);

CREATE TABLE public.stock (
  product_id integer NOT NULL,
  depot_id integer NOT NULL,
  quantity integer NOT NULL
)
WITH (fillfactor=80);

CREATE TABLE public.tariffs (
  zone integer NOT NULL,
  carrier_id integer NOT NULL,
  max_grams integer NOT NULL,
  price numeric(8,2) NOT NULL
);

ALTER SEQUENCE public.charges_id_seq OWNED BY public.charges.id;

ALTER SEQUENCE public.ledger_id_seq OWNED BY public.ledger.id;

ALTER SEQUENCE public.scans_id_seq OWNED BY public.scans.id;

ALTER SEQUENCE public.shipments_id_seq OWNED BY public.shipments.id;

ALTER TABLE public.accounts ADD CONSTRAINT accounts_pkey PRIMARY KEY (merchant_id);

ALTER TABLE public.carriers ADD CONSTRAINT carriers_pkey PRIMARY KEY (id);

ALTER TABLE public.charges ADD CONSTRAINT charges_pkey PRIMARY KEY (id);

ALTER TABLE public.depots ADD CONSTRAINT depots_pkey PRIMARY KEY (id);

ALTER TABLE public.ledger ADD CONSTRAINT ledger_pkey PRIMARY KEY (id);

ALTER TABLE public.merchants ADD CONSTRAINT merchants_pkey PRIMARY KEY (id);

ALTER TABLE public.products ADD CONSTRAINT products_pkey PRIMARY KEY (id);

ALTER TABLE public.recipients ADD CONSTRAINT recipients_pkey PRIMARY KEY (id);

ALTER TABLE public.returns ADD CONSTRAINT returns_pkey PRIMARY KEY (id);

ALTER TABLE public.scans ADD CONSTRAINT scans_pkey PRIMARY KEY (id);

ALTER TABLE public.shipment_lines ADD CONSTRAINT shipment_lines_pkey PRIMARY KEY (shipment_id, line);

ALTER TABLE public.shipments ADD CONSTRAINT shipments_pkey PRIMARY KEY (id);

ALTER TABLE public.stock ADD CONSTRAINT stock_pkey PRIMARY KEY (product_id, depot_id);

ALTER TABLE public.tariffs ADD CONSTRAINT tariffs_pkey PRIMARY KEY (zone, carrier_id, max_grams);

CREATE INDEX charges_id_idx ON public.charges USING btree (id) WHERE (billed_at IS NULL);

CREATE INDEX ledger_merchant_id_booked_at_idx ON public.ledger USING btree (merchant_id, booked_at);

CREATE INDEX products_terms_idx ON public.products USING gin (terms);

CREATE INDEX scans_shipment_id_idx ON public.scans USING btree (shipment_id);

CREATE INDEX shipments_merchant_id_created_at_idx ON public.shipments USING btree (merchant_id, created_at);

CREATE INDEX shipments_recipient_id_idx ON public.shipments USING btree (recipient_id);

ALTER TABLE public.shipment_lines ADD CONSTRAINT shipment_lines_shipment_id_fkey FOREIGN KEY (shipment_id) REFERENCES public.shipments(id);

ALTER TABLE public.shipments ADD CONSTRAINT shipments_merchant_id_fkey FOREIGN KEY (merchant_id) REFERENCES public.merchants(id);
