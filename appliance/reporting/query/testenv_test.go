package query_test

import _ "tramxa/appliance/synthetic/testenv"
