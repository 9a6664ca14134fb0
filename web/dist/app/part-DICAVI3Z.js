import{c as o,d as r,e as m,f as p}from"./part-TDLBB4MU.js";import"./part-NXQ5OKCL.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
