-- name: select_restaurants_2
SELECT r.id, r.name, r.cuisine, r.star_total::numeric / nullif(r.review_count, $1) AS rating
FROM restaurants r
JOIN slots s ON s.restaurant_id = r.id
WHERE r.neighborhood_id = $2 AND s.day = $3::date + $4::int AND s.hour = $5 AND s.seats -
  s.seats_taken >= $6
ORDER BY rating DESC NULLS LAST
LIMIT 15;
