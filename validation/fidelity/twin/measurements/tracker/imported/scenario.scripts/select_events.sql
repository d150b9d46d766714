-- name: select_events
SELECT p.name, e.kind, count(*)
FROM events e
JOIN issues i ON i.id = e.issue_id
JOIN projects p ON p.id = i.project_id
WHERE p.tenant_id = $1 AND e.created_at >= now() - $2::interval AND e.created_at < now() -
  $3::interval
GROUP BY p.name, e.kind
ORDER BY count(*) DESC
LIMIT 36;
