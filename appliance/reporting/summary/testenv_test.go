package summary

import _ "tramxa/appliance/synthetic/testenv"
