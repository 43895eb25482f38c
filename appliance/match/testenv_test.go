package match_test

import _ "tramxa/appliance/synthetic/testenv"
