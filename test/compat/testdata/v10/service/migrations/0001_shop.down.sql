DROP TABLE orders, accounts, page_views, parcels;
