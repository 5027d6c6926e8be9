-- Writes, schema changes and open transactions of a minute or more, on the aggregators.
-- INFO holds the statement with its values, so only its kind leaves the server.
SELECT w.NODE_ID, w.ID, w.USER, w.TIME, w.KIND FROM (
  SELECT p.NODE_ID, p.ID, p.USER, p.TIME, CASE
    WHEN LOWER(p.TRANSACTION_STATE) = 'open' THEN 'an idle transaction'
    WHEN LOWER(p.COMMAND) = 'sleep' THEN NULL
    WHEN LOWER(p.INFO) REGEXP '(^|[*]/)[[:space:]]*(alter|create|drop|truncate|optimize)[[:space:]]' THEN 'a schema change'
    WHEN LOWER(p.INFO) REGEXP '(^|[*]/|[)])[[:space:]]*(insert|update|delete|replace|load)[[:space:]]' THEN 'a write'
    WHEN LOWER(p.INFO) REGEXP '(^|[*]/)[[:space:]]*(call|echo)[[:space:]]' THEN 'a procedure'
    WHEN LOWER(p.TRANSACTION_STATE) = 'running' THEN 'a transaction' END AS KIND
  FROM information_schema.MV_PROCESSLIST p LEFT JOIN information_schema.LEAVES l ON l.NODE_ID = p.NODE_ID
  WHERE p.TIME >= 60 AND l.NODE_ID IS NULL) w
WHERE w.KIND IS NOT NULL ORDER BY w.TIME DESC LIMIT 20
