-- name: select_shipments_2
SELECT max(id) AS newest FROM shipments;
