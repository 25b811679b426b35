-- +goose Up
SELECT set_config('search_path', '', false);
CREATE TABLE public.inbox (id text);

-- +goose Down
DROP TABLE inbox;
