CREATE TABLE invoices (
    id text PRIMARY KEY,
    status text NOT NULL,
    total bigint NOT NULL DEFAULT 0
);

CREATE TABLE tenants (
    id text PRIMARY KEY,
    plan text NOT NULL,
    plan_version bigint NOT NULL DEFAULT 0,
    credit bigint NOT NULL DEFAULT 0
);

CREATE TABLE usage_totals (
    tenant_id text PRIMARY KEY,
    units bigint NOT NULL DEFAULT 0
);

CREATE TABLE processed_messages (
    id text PRIMARY KEY,
    created_at timestamptz NOT NULL DEFAULT now()
);
