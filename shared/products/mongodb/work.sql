-- The kinds of work that a stop would interrupt. The commands themselves hold users' data, and stay in the server.
-- By default the server ends a transaction after a minute, so half of that is long.
-- The server's own thread for an index build has no client, and does not always count as active.
{"aggregate": 1, "cursor": {"batchSize": 10}, "$readPreference": {"mode": "primaryPreferred"}, "pipeline": [
  {"$currentOp": {"allUsers": true, "idleConnections": true, "idleSessions": true}},
  {"$group": {"_id": {"$switch": {"default": "other", "branches": [
    {"case": {"$eq": ["$appName", "mongodump"]}, "then": "backup"},
    {"case": {"$and": ["$active", "$command.createIndexes"]}, "then": "an index build"},
    {"case": {"$and": [{"$not": "$client"}, "$command.createIndexes"]}, "then": "an index build"},
    {"case": {"$gt": ["$transaction.timeOpenMicros", 30000000]}, "then": "a transaction of over 30 s"}]}}}},
  {"$match": {"_id": {"$ne": "other"}}}]}
