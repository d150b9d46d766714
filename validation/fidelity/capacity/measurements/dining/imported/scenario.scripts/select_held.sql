-- name: select_held
WITH held AS ( UPDATE slots
  SET seats_taken = seats_taken + $1
  WHERE restaurant_id = $2 AND day = $3::date + $4::int AND hour = $5 AND seats - seats_taken
    >= $6
  RETURNING $7 ) SELECT count(*) AS held
FROM held;
