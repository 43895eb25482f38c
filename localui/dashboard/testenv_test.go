package dashboard_test

import _ "tramxa/appliance/synthetic/testenv"
