image: web:1
password: ""
