-- Leaves out the rows that the load adds, so that its work does not grow during a short run.
SELECT stars, count(*) FROM reviews
WHERE written_at BETWEEN now() - interval '3 days' AND now() - interval '1 day' GROUP BY stars;
