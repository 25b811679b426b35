DROP INDEX closures_id;
