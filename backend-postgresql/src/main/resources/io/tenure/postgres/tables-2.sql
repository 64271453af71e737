-- Runs after tables.sql, and can be repeated. The tables keep format 1.
-- If a publication includes tenure_server, this lets earlier versions of Tenure update its row.
-- It locks no table that renewals or require() use.
ALTER TABLE tenure_server REPLICA IDENTITY FULL;
