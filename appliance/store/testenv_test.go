package store_test

import _ "tramxa/appliance/synthetic/testenv"
