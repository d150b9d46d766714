\set tenant random_zipfian(1, 200, 1.01)
SELECT p.name, e.kind, count(*)
FROM events e JOIN issues i ON i.id = e.issue_id JOIN projects p ON p.id = i.project_id
WHERE p.tenant_id = :tenant
  AND e.created_at >= now() - interval '31 days' AND e.created_at < now() - interval '1 day'
GROUP BY p.name, e.kind ORDER BY count(*) DESC LIMIT 50;
