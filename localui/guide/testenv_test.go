package guide_test

import _ "tramxa/appliance/synthetic/testenv"
