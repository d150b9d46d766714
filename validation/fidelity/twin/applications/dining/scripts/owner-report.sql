-- Compares the restaurants of one neighborhood, week by week, over the last eight weeks.
\set neighborhood random_exponential(1, 80, 2.5)
SELECT date_trunc('week', b.day::timestamp) AS week, r.cuisine,
  sum(b.party_size) FILTER (WHERE b.status = 'seated') AS covers,
  avg((b.status = 'no_show')::int) AS no_show_rate, count(DISTINCT b.diner_id) AS diners
FROM restaurants r JOIN reservations b ON b.restaurant_id = r.id
WHERE r.neighborhood_id = :neighborhood AND b.day >= date '2025-04-06' AND b.day < date '2025-06-01'
GROUP BY 1, 2 ORDER BY 1, 2;
