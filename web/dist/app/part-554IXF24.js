import{a as o}from"./part-YBDNBXNU.js";import"./part-ERRCM5B3.js";import"./part-7D5WLAUI.js";import"./part-F3GGP45R.js";export{o as testCalls};
