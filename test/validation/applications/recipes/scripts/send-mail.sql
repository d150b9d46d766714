-- Takes one mail for each that review adds, so the backlog stays near 1,000.
BEGIN;
SELECT id AS mail FROM mails WHERE state = 'ready' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED \gset
UPDATE mails SET state = 'sent' WHERE id = :mail;
COMMIT;
