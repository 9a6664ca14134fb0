import{e as o,f as r,g as m}from"./part-5OUL5DXC.js";import"./part-KRTNZCMD.js";export{r as setNotifications,o as showNotification,m as useNotifications};
