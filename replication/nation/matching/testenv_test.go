package matching_test

import _ "tramxa/appliance/synthetic/testenv"
