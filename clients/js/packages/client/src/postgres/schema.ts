// The schema is stored data: it never changes in place (docs/spec/postgres.md). Python exports the same text.

/** The version of the tables that this release needs. */
export const schemaVersion = 1;

/** The SQL that creates the tables. Apply it with your migrations. */
export const schema: string = `-- The tables of Paradox clients, version 1. Applying this again changes nothing.
-- The rows hold signed payments, so no public API may serve this schema.
CREATE SCHEMA IF NOT EXISTS paradox;

-- The versions whose clients these tables serve.
CREATE TABLE IF NOT EXISTS paradox.versions (version integer PRIMARY KEY);

CREATE TABLE IF NOT EXISTS paradox.wishes (
  id        bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  outbox    text COLLATE "C" NOT NULL,
  network   text COLLATE "C" NOT NULL,
  reference text COLLATE "C",                        -- null once it is forgotten
  named     boolean NOT NULL,                        -- the caller has chosen the reference
  revision  uuid NOT NULL DEFAULT gen_random_uuid(), -- each write names the last one
  written   timestamptz NOT NULL DEFAULT now(),
  wallet    text COLLATE "C" NOT NULL,
  signer    text COLLATE "C" NOT NULL,
  nonce     numeric(20) NOT NULL,
  claimed   timestamptz,                             -- null unless the wish holds its nonce
  expires   bigint NOT NULL,                         -- in Unix seconds
  state     text NOT NULL,                           -- signed, open, taken, refused or lent
  format    text NOT NULL,                           -- that of the record: js/1 or python/1
  record    text NOT NULL,
  UNIQUE (outbox, network, reference)
);
CREATE UNIQUE INDEX IF NOT EXISTS wishes_nonce ON paradox.wishes (signer, wallet, network, outbox, nonce)
  WHERE claimed IS NOT NULL;
CREATE INDEX IF NOT EXISTS wishes_open ON paradox.wishes (outbox, network, expires) WHERE state = 'open';
CREATE INDEX IF NOT EXISTS wishes_unnamed ON paradox.wishes (outbox, network)
  WHERE NOT named AND reference IS NOT NULL;
CREATE INDEX IF NOT EXISTS wishes_forgotten ON paradox.wishes (expires) WHERE reference IS NULL;

-- No two wishes share an intent, and no two refunds of a payment share a turn.
CREATE TABLE IF NOT EXISTS paradox.signatures (
  intent   text COLLATE "C" NOT NULL,
  outbox   text COLLATE "C" NOT NULL,
  wish     bigint NOT NULL,
  refunded text COLLATE "C",                         -- the prefix of the memos of a payment's refunds
  turn     integer,
  -- A turn outlives its wish. Otherwise two rivals could count from different turns.
  deleted_with bigint GENERATED ALWAYS AS (CASE WHEN turn IS NULL THEN wish END) STORED
    REFERENCES paradox.wishes ON DELETE CASCADE,
  PRIMARY KEY (intent, outbox)
);
CREATE INDEX IF NOT EXISTS signatures_wish ON paradox.signatures (deleted_with);
CREATE UNIQUE INDEX IF NOT EXISTS signatures_turn ON paradox.signatures (refunded, outbox, turn)
  WHERE refunded IS NOT NULL;

-- The records of x402 sellers. Each is written once.
CREATE TABLE IF NOT EXISTS paradox.sales (
  seller  text COLLATE "C" NOT NULL,
  name    text COLLATE "C" NOT NULL,
  expires bigint,                                    -- in Unix seconds; null for the realm
  value   bytea NOT NULL,
  PRIMARY KEY (seller, name)
);
CREATE INDEX IF NOT EXISTS sales_expires ON paradox.sales (seller, expires);

-- Each statement of a client calls this once, so a second call in a transaction shows that it is the caller's.
CREATE OR REPLACE FUNCTION paradox.enter(wanted integer) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  IF NOT EXISTS (SELECT FROM paradox.versions WHERE version = wanted) THEN
    RAISE 'the schema paradox does not serve version %', wanted USING ERRCODE = 'PX001';
  END IF;
  IF current_setting('paradox.entered', true) = 'on' THEN
    RAISE 'a Paradox store is used inside a transaction' USING ERRCODE = 'PX002';
  END IF;
  IF current_setting('transaction_read_only') = 'on' THEN
    RAISE 'a Paradox store needs the primary' USING ERRCODE = 'read_only_sql_transaction';
  END IF;

  PERFORM set_config('paradox.entered', 'on', true);
  IF current_setting('synchronous_commit') = 'off' THEN
    PERFORM set_config('synchronous_commit', 'on', true); -- A crash must not forget a payment that has left.
  END IF;
END
$$;

INSERT INTO paradox.versions SELECT 1 WHERE NOT EXISTS (SELECT FROM paradox.versions);
`;
