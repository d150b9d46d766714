\set issue 250000 - int(250000 * pow(random(0, 999999) / 1000000.0, 3))
SELECT i.title, i.state, i.fields, p.name, u.name
FROM issues i JOIN projects p ON p.id = i.project_id JOIN users u ON u.id = i.author_id
WHERE i.id = :issue;
SELECT l.name, l.color FROM issue_labels il JOIN labels l ON l.id = il.label_id
WHERE il.issue_id = :issue;
SELECT c.body, c.created_at, u.name FROM comments c JOIN users u ON u.id = c.author_id
WHERE c.issue_id = :issue ORDER BY c.id DESC LIMIT 20;
