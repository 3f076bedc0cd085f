# The version of the shop. Version 1 reads the column `name`, and version 2 reads `title`.
version: 2
# Whether the migration leaves the old column for the pods of version 1.
keepOldColumn: false
