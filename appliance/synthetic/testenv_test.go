package synthetic_test

import _ "tramxa/appliance/synthetic/testenv"
