# Written by `pgherd import`. Review the values marked "guessed".
name: recipes
duration: 3s # as long as the measured period
warmup: 0s

network:
  zones: {a: us-east-1, b: us-east-1, c: us-east-1} # guessed

hardware:
  db: {cores: 1, memory: 23GB, disk: nvme} # the disk is a guess; latency depends on it

postgresql:
  version: 15
  max_parallel_workers_per_gather: 0
  random_page_cost: 1.1
  shared_buffers: 512MB

servers:
  pg1: {zone: a, hardware: db}

workload:
  schema: {file: recipes.schema.sql}
  statistics:
    cooks:
      rows: 4000
      columns: {id: {correlation: 1}, token: {distinct: -1}, name: {distinct: -1, width: 33}}
    mails:
      rows: 5000
      columns:
        id: {correlation: 1}
        recipe_id: {distinct: -1}
        state: {distinct: 2, width: 5, frequencies: [0.8, 0.2]}
    recipes:
      rows: 10000
      columns:
        id: {correlation: 1}
        cook_id: {distinct: -0.368}
        reviews: {distinct: 1}
        method: {distinct: -1, width: 260}
    reviews:
      rows: 20000
      columns:
        id: {correlation: 1}
        recipe_id:
          distinct: -0.344
          correlation: 0
          frequencies: [0.0471, 0.0121, 0.0085, 0.00585, 0.00545, 0.0052, 0.0043, 0.00405, 0.00355, 0.00355, 0.00335, 0.0032, 0.003, 0.00285, 0.00255, 0.00245, 0.00225, 0.0022, 0.00215, 0.00215]
        stars: {distinct: 5}
        written_at: {distinct: -1, correlation: 1}
        body: {distinct: -1, width: 97}
  # guessed from call counts: which statements share a transaction, and their order
  transactions:
    update_recipes: |
      BEGIN;
      -- name: update_recipes
      UPDATE recipes SET reviews = reviews + $1 WHERE id = $2;
      -- name: insert_mails
      INSERT INTO mails (recipe_id) VALUES ($1);
      -- name: insert_reviews
      INSERT INTO reviews (recipe_id, stars, body) VALUES ($1, $2, repeat($3, $4));
      COMMIT;
    update_mails: |
      \set claimed_mails_mail 0
      BEGIN;
      -- name: select_mails
      SELECT id AS mail FROM mails WHERE state = $1 ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED \aset claimed_mails_
      -- name: update_mails
      UPDATE mails SET state = $1 WHERE id = :claimed_mails_mail;
      COMMIT;
    select_cooks: |
      -- name: select_cooks
      SELECT id, name FROM cooks WHERE token = $1;
    select_recipes: |
      -- name: select_recipes
      SELECT r.method, c.name FROM recipes r JOIN cooks c ON c.id = r.cook_id WHERE r.id = $1;
    select_reviews: |
      -- name: select_reviews
      SELECT stars, body FROM reviews WHERE recipe_id = $1 ORDER BY id DESC LIMIT 5;
    select_reviews_2: |
      -- name: select_reviews_2
      SELECT stars, count(*) FROM reviews WHERE written_at >= now() - $1::interval GROUP BY stars;
  clients:
    app:
      count: 16 # guessed
      rate: 471.3/s # the mean over 3 s
      protocol: extended
      connect: pg1
      # percent of all transactions
      run:
        update_recipes: 9.901
        update_mails: 9.972
        select_cooks: 5.799
        select_recipes: 35.57
        select_reviews: 35.57
        select_reviews_2: 3.182
  statements:
    insert_mails: {planning_time: 9.522us, startup_time: 53.49us, row_factor: 3.75, row_factor_limit: 24us}
    insert_reviews: {active_share: 50%, planning_time: 25.25us, startup_time: 98.05us, row_factor: 6.87, row_factor_limit: 96us}
    select_mails: {planning_time: 85.09us, startup_time: 58.64us, row_factor: 4.11, row_factor_limit: 25.9us}
    select_cooks: {planning_time: 53.88us, startup_time: 29.23us, row_factor: 2.05, row_factor_limit: 367.6us}
    select_recipes: {planning_time: 176.8us, startup_time: 33.95us, row_factor: 2.38, row_factor_limit: 1.88us}
    select_reviews: {selectivity_factor: 100, planning_time: 63.02us, startup_time: 19.38us, row_factor: 1.36, row_factor_limit: 13.4us}
    select_reviews_2: {selectivity_factor: 25.1, planning_time: 96.98us, startup_time: 13.29us, row_factor: 0.932, row_factor_limit: 519.3us}
    update_mails: {planning_time: 32.5us, startup_time: 37.63us, row_factor: 2.64, row_factor_limit: 72us}
    update_recipes: {active_share: 21.5%, planning_time: 41.89us, startup_time: 37.78us, row_factor: 2.65, row_factor_limit: 24us}
  costs: {row_factor: 0.983, overhead_factor: 10.8}

# the server's own figures, which `pgherd verify` compares with
measured:
  period_seconds: 3
  cores: 1
  cpu_utilization: 37.3%
  totals:
    calls: 799/s
    execution_time: 66.01ms
    planning_time: 85.96ms
    buffers: 8372
    wal_bytes: 332400
  statements:
    insert_mails: {calls: 46.67/s, rows: 1, execution_time: 88.44us, min_time: 31.27us, planning_time: 15.7us, buffers_hit: 9.243, buffers_read: 0, wal_bytes: 300.2, full_page_images: 0.03571}
    insert_reviews: {calls: 46.67/s, rows: 1, execution_time: 175.1us, min_time: 64.57us, planning_time: 38.1us, buffers_hit: 11.6, buffers_read: 0, wal_bytes: 3204, full_page_images: 0.3929}
    select_mails: {calls: 47/s, rows: 1, execution_time: 105.1us, min_time: 31.64us, planning_time: 140.3us, buffers_hit: 8.27, buffers_read: 0, wal_bytes: 218.1, full_page_images: 0.01418}
    select_cooks: {calls: 27.33/s, rows: 1, execution_time: 669us, min_time: 270.7us, planning_time: 88.84us, buffers_hit: 38.59, buffers_read: 0, wal_bytes: 0}
    select_recipes: {calls: 167.7/s, rows: 1, execution_time: 59.66us, min_time: 18.89us, planning_time: 291.5us, buffers_hit: 18.09, buffers_read: 0, wal_bytes: 124.2, full_page_images: 0.0159}
    select_reviews: {calls: 167.7/s, rows: 4.072, execution_time: 46.95us, min_time: 9.799us, planning_time: 103.9us, buffers_hit: 8.429, buffers_read: 0, wal_bytes: 0}
    select_reviews_2: {calls: 15/s, rows: 5, execution_time: 420.7us, min_time: 276.4us, planning_time: 159.9us, buffers_hit: 54.71, buffers_read: 0, wal_bytes: 0}
    update_mails: {calls: 47/s, rows: 1, execution_time: 62.14us, min_time: 27.44us, planning_time: 53.58us, buffers_hit: 8.142, buffers_read: 0, wal_bytes: 204, full_page_images: 0.007092}
    update_recipes: {calls: 46.67/s, rows: 1, execution_time: 64.54us, min_time: 25.05us, io_time: 0.419us, planning_time: 69.06us, buffers_hit: 6.521, buffers_read: 0.02143, wal_bytes: 2747, full_page_images: 0.3571}
  model: {execution_time: 64.82ms, planning_time: 84.83ms, buffers: 5566, wal_bytes: 404300, busy_cores: 0.376, overlap: 99.45%}

# To see what a synchronous standby would cost, uncomment these lines.
# variants:
#   synchronous:
#     set:
#       servers.pg2: {standby_of: pg1, zone: b, hardware: db}
#       postgresql.synchronous_standby_names: pg2
