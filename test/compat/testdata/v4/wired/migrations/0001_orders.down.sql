DROP TABLE orders, accounts;
