-- name: select_returns
SELECT reason, refund FROM returns WHERE shipment_id = $1;
