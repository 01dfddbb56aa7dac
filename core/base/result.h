// A public header has these.
#pragma once

#include <quorate/result.h>

#include "core/base/check.h"
