-- name: select_issue_labels
SELECT l.name, l.color
FROM issue_labels il
JOIN labels l ON l.id = il.label_id
WHERE il.issue_id = $1;
