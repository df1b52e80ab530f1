version: one
migrate: exit 0
smoke: exit 0
drain: exit 0
sweep: exit 0
