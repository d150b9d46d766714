\set neighborhood random_exponential(1, 80, 2.5)
\set day random_exponential(0, 13, 3)
\set hour random_gaussian(17, 22, 2.5)
\set party random(2, 6)
SELECT r.id, r.name, r.cuisine, r.star_total::numeric / nullif(r.review_count, 0) AS rating
FROM restaurants r JOIN slots s ON s.restaurant_id = r.id
WHERE r.neighborhood_id = :neighborhood AND s.day = date '2025-06-01' + :day::int
  AND s.hour = :hour AND s.seats - s.seats_taken >= :party
ORDER BY rating DESC NULLS LAST LIMIT 15;
