-- name: select_issues_6
SELECT id, title, state
FROM issues
WHERE fields @> jsonb_build_object($1, $2::int)
ORDER BY updated_at DESC
LIMIT 19;
