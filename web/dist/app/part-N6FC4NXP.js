import{a as o,b as r}from"./part-ZYGWL333.js";import"./part-NBMELQVI.js";import"./part-VNB3VFZ6.js";import"./part-7D5WLAUI.js";import"./part-F3GGP45R.js";export{o as Voice,r as VoiceBar};
