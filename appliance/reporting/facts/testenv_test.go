package facts_test

import _ "tramxa/appliance/synthetic/testenv"
