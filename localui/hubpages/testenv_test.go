package hubpages_test

import _ "tramxa/appliance/synthetic/testenv"
