-- Settings that hide open transactions while they are off.
SELECT name FROM performance_schema.setup_instruments WHERE name = 'transaction' AND 'NO' IN (enabled, timed)
UNION SELECT name FROM performance_schema.setup_consumers WHERE enabled = 'NO'
AND name IN ('events_transactions_current', 'global_instrumentation', 'thread_instrumentation')
