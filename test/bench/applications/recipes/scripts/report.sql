SELECT stars, count(*) FROM reviews WHERE written_at >= now() - interval '2 days' GROUP BY stars;
