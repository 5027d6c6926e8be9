-- For each leaf, checksums of the partitions that it holds and of those that it leads.
SELECT l.HOST, l.PORT, COUNT(*) AS COPIES, SUM(CRC32(s.DATABASE_NAME)) AS HELD,
  SUM(CASE WHEN LOWER(s.ROLE) = 'master' THEN CRC32(s.DATABASE_NAME) ELSE 0 END) AS LED
FROM information_schema.MV_CLUSTER_STATUS s JOIN information_schema.LEAVES l ON l.NODE_ID = s.NODE_ID
WHERE s.DATABASE_NAME REGEXP '_[0-9]+$' AND LOWER(s.ROLE) NOT IN ('orphan', 'reference')
  AND LOWER(COALESCE(s.METADATA_ROLE, '')) <> 'orphan'
GROUP BY l.HOST, l.PORT
