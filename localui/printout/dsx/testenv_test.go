package dsx_test

import _ "tramxa/appliance/synthetic/testenv"
