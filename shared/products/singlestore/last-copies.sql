-- For each leaf, its orphans and its partitions that no other online leaf serves.
-- The view has a row for each copy of each partition, so the server counts. Its pages call a replica replica, slave or child.
SELECT c.HOST, c.PORT, c.ROLE, MIN(c.DATABASE_NAME) AS DATABASE_NAME, COUNT(*) AS COPIES
FROM (
  -- The vendor's pages show an orphan in either column.
  SELECT NODE_ID, HOST, PORT, DATABASE_NAME,
    CASE WHEN LOWER(METADATA_ROLE) = 'orphan' AND DATABASE_NAME REGEXP '_[0-9]+$' THEN 'orphan' ELSE ROLE END AS ROLE
  FROM information_schema.MV_CLUSTER_STATUS) c LEFT JOIN (
  -- The online leaves that serve each partition. HEX, since names may differ only in case.
  SELECT HEX(s.DATABASE_NAME) AS HEX_NAME, MIN(s.NODE_ID) AS LOW_ID, MAX(s.NODE_ID) AS HIGH_ID
  FROM information_schema.MV_CLUSTER_STATUS s JOIN information_schema.LEAVES l ON l.NODE_ID = s.NODE_ID
  WHERE LOWER(l.STATE) = 'online' AND LOWER(s.STATE) IN ('online', 'replicating')
    AND LOWER(s.ROLE) REGEXP 'master|replica|slave|child' AND LOWER(s.ROLE) NOT LIKE '%detached%'
    AND LOWER(COALESCE(s.METADATA_ROLE, '')) <> 'orphan'
  GROUP BY HEX(s.DATABASE_NAME)) served ON served.HEX_NAME = HEX(c.DATABASE_NAME)
WHERE LOWER(c.ROLE) = 'orphan' OR (c.DATABASE_NAME REGEXP '_[0-9]+$' AND LOWER(COALESCE(c.ROLE, '')) <> 'reference'
  AND (served.HEX_NAME IS NULL OR (served.LOW_ID = c.NODE_ID AND served.HIGH_ID = c.NODE_ID)))
GROUP BY c.HOST, c.PORT, c.ROLE
