apiVersion: v2
name: shop
description: A shop whose second version renames a column, for `flotilla check --from`.
version: 2.0.0
