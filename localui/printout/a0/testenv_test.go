package a0_test

import _ "tramxa/appliance/synthetic/testenv"
