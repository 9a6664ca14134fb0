import{c as o,d as r,e as m,f as p}from"./part-524K2TFX.js";import"./part-6YIWYBP7.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
