-- name: select_scans
SELECT d.city, n.scanned_at
FROM scans n
JOIN depots d ON d.id = n.depot_id
WHERE n.shipment_id = $1
ORDER BY n.scanned_at DESC
LIMIT 10;
